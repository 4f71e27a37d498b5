import { useEffect, useState, useSyncExternalStore } from "react";
import { createRoot } from "react-dom/client";
import { Tidings } from "tidings";
import "tidings/inbox";

const tidings = new Tidings({ url: "http://127.0.0.1:7300", user: "ann" });

function useConnection() {
  const follow = (changed) => {
    tidings.addEventListener("state", changed);
    return () => tidings.removeEventListener("state", changed);
  };
  return useSyncExternalStore(follow, () => tidings.state);
}

// An order that comes as an event and with the list is there once.
const newest = (events) => [...new Map(events.map((x) => [x.id, x])).values()].sort((a, b) => b.time.localeCompare(a.time)).slice(0, 10);

function useNewest(topic) {
  const [events, setEvents] = useState([]);
  useEffect(() => {
    const add = (more) => setEvents((before) => newest([...before, ...more]));
    const load = async () => add((await tidings.ask(`/topics/${topic}?reverse=true&limit=10`)).events);
    return tidings.subscribe(topic, (event) => add([event]), load);
  }, [topic]);
  return events;
}

function Orders() {
  const state = useConnection();
  const orders = useNewest("orders");
  const [what, setWhat] = useState("");
  const order = async (event) => {
    event.preventDefault();
    await tidings.publish("orders", { what });
    setWhat("");
  };
  return <>
    <header>
      <h1>Orders</h1>
      <span className={`state ${state}`} role="status">{state}</span>
      <tidings-inbox tidings={tidings} />
    </header>
    <main>
      <form onSubmit={order}>
        <input name="what" aria-label="What" placeholder="Two coffees" required autoComplete="off" value={what} onChange={(x) => setWhat(x.target.value)} />
        <button>Order</button>
      </form>
      <ul>
        {orders.map(({ id, data, time }) => <li key={id}><span>{data.what ?? data}</span><time>{new Date(time).toLocaleTimeString()}</time></li>)}
      </ul>
    </main>
  </>;
}

createRoot(document.getElementById("app")).render(<Orders />);
