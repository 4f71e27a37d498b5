// What to do about each kind of warning.

import { command, html, link, put } from "./dom.js";

/**
 * @typedef {{text: string, run?: string, view?: [label: string, name: string, parameters?: Record<string, string>]}} Step
 * @typedef {{title: string, why: string, steps: Step[]}} Help
 */

/** @satisfies {Record<string, Help>} */
export const GUIDE = {
  lost: {
    title: "The broker does not answer",
    why: "It may be stopped or overloaded, or the network or a proxy between you and it is down. Clients come back by themselves, and get what they missed.",
    steps: [
      { text: "On its machine, see whether it runs:", run: "systemctl status tidings" },
      { text: "Its last lines say why it stopped:", run: "journalctl -u tidings -n 50" },
      { text: "Start it:", run: "sudo systemctl start tidings" },
    ],
  },
  disk: {
    title: "The disk is full, or nearly",
    why: "Below its reserve the broker refuses publishes (507), so that the store survives. Streams go on. Publishing resumes by itself when there is room.",
    steps: [
      { text: "See how much is missing, and on which machine.", view: ["Nodes", "nodes"] },
      { text: "Something else may fill the disk. On the machine:", run: "df -h; sudo du -xh / | sort -h | tail -20" },
      { text: "Find the topics that keep most.", view: ["Topics", "topics"] },
      {
        text: "Let them keep less, with keep-bytes or ttl in the configuration, and reload. The space is free some minutes later.",
        run: "sudo systemctl reload tidings",
      },
    ],
  },
  damage: {
    title: "The disk is damaged",
    why: "The broker has found bytes that are not what it wrote, or cannot write any more. It goes on with what can be read; streams are told of what is lost.",
    steps: [
      { text: "The log says which files:", run: "journalctl -u tidings | grep -i damage" },
      { text: "See what the system says about the disk:", run: "sudo dmesg | grep -iE 'i/o error|ata|nvme' | tail" },
      { text: "In a cluster: stop this member, give it an empty data directory on a good disk, and start it. It fills from the others." },
      { text: "Alone: restore the last backup to a good disk.", run: "tidings restore --help" },
    ],
  },
  clock: {
    title: "A clock is wrong",
    why: "Tokens are refused too early or too late, and events expire at the wrong time. If the broker's clock has jumped ahead, nothing is deleted for its age until it has kept pace for a day.",
    steps: [
      { text: "On each machine, see whether the clock is kept right:", run: "timedatectl" },
      { text: "If not, switch that on:", run: "sudo timedatectl set-ntp true" },
      { text: "If the broker is right, the clock of your own computer is wrong." },
    ],
  },
  member: {
    title: "A member of the cluster is missing, or behind",
    why: "The others keep working as long as more than half of the members are linked. A member that comes back fetches what it missed.",
    steps: [
      { text: "See which one it is, and since when.", view: ["Nodes", "nodes"] },
      { text: "On its machine, see whether it runs:", run: "systemctl status tidings" },
      { text: "If it runs, its log says why there is no link:", run: "journalctl -u tidings | grep link" },
      {
        text: "If its machine is gone for good, take it off the list. What only its disk had is lost.",
        run: "tidings cluster remove NAME --force",
      },
    ],
  },
  alarm: {
    title: "The cluster raises an alarm",
    why: "Something has happened that must not: a disk was set back, two processes use one data directory, or there are more nodes than there is room for.",
    steps: [
      { text: "Read the alarm.", view: ["Nodes", "nodes"] },
      { text: "late_tail: a member's disk was set back. Nothing to repair; find out why." },
      {
        text: "fork_detected or incarnation_reused: stop the node that it names, move its data directory away, and start it. It fills from the others.",
      },
      { text: "too_many_origins or too_many_nodes: bring all members back, so that lost ones are retired." },
    ],
  },
  draining: {
    title: "This node takes no new work",
    why: "Somebody drained it, perhaps to restart it, or it is no member any more. Its streams have gone to other nodes.",
    steps: [{ text: "When the work on it is done, let it take work again:", run: "tidings cluster drain --undo" }],
  },
  refused: {
    title: "Publishes are refused",
    why: "Their senders were told why. Nothing of them is stored.",
    steps: [
      { text: "See which requests are refused, and with which status.", view: ["Refused requests", "refused"] },
      {
        text: "The log has a line for each, with who sent it and the reason:",
        run: "journalctl -u tidings | grep 'request refused' | tail -20",
      },
      {
        text: "401 and 403: the sender needs a token or key that may do this. 400 and 422: its data is wrong. 429: it sends too much. 507: the disk is full.",
      },
    ],
  },
  connections: {
    title: "Connections are turned away",
    why: "There are more than the broker may have, and clients cannot get in.",
    steps: [
      { text: "See who has so many streams.", view: ["Connections", "connections"] },
      {
        text: "If they are all wanted: raise limits.connections, and the limit of open files of the service (LimitNOFILE). Then restart it.",
        run: "sudo systemctl restart tidings",
      },
      { text: "If one client opens too many, limit it: limits.streams-per-user and limits.streams-per-address." },
    ],
  },
  slow: {
    title: "Clients read too slowly",
    why: "They delay nobody else. When they come back they get what they missed, but for what they asked to be left out.",
    steps: [
      { text: "See whose streams were ended for it.", view: ["Streams that ended", "connections", { state: "ended" }] },
      { text: "Many at once: the network, or a proxy that holds back what it gets, is in the way." },
      { text: "Always the same ones: let them ask for fewer topics, or do their work after reading." },
    ],
  },
  gaps: {
    title: "Clients come back too late",
    why: "Events expired, or were pushed out by newer ones, before they were read. The clients were told, and should load their state anew.",
    steps: [
      { text: "See how much the topics keep.", view: ["Topics", "topics"] },
      {
        text: "Give them more room or time: keep, keep-bytes and ttl in the configuration. Then reload.",
        run: "sudo systemctl reload tidings",
      },
    ],
  },
  keys: {
    title: "An identity provider does not give its keys",
    why: "Who has signed in stays in. When the provider changes its keys, nobody can sign in until the broker gets them.",
    steps: [
      { text: "See what the broker gets from it:", run: "tidings check-config --config /etc/tidings.toml" },
      { text: "Ask whoever runs the provider, or see whether a firewall is in between." },
    ],
  },
  reload: {
    title: "The new configuration was refused",
    why: "The broker goes on with the old one. A restart with the new one would fail.",
    steps: [
      { text: "See everything that is wrong in it:", run: "tidings check-config --config /etc/tidings.toml" },
      { text: "Correct it, and reload:", run: "sudo systemctl reload tidings" },
    ],
  },
  certificate: {
    title: "The certificate ends",
    why: "Browsers and services refuse to connect from then on.",
    steps: [
      { text: "Renew it where it comes from. With certbot:", run: "sudo certbot renew" },
      { text: "The broker reads it anew when it is reloaded:", run: "sudo systemctl reload tidings" },
    ],
  },
  erasures: {
    title: "An erasure is not done",
    why: "Nobody is shown what was erased, but files still hold it.",
    steps: [
      { text: "See which members are not done:", run: "tidings erase --list" },
      { text: "A member that is away finishes when it is back. A full or damaged disk holds it up, too.", view: ["Nodes", "nodes"] },
    ],
  },
  token: {
    title: "Your token ends",
    why: "This page then asks you to sign in again. What the broker does is not affected.",
    steps: [
      {
        text: "Make one where the private key is, or get one as you did before:",
        run: "tidings token make --key-file private.pem --algorithm EdDSA --user operator --admin --ttl 1h",
      },
      { text: "Sign out here, and in again with the new one." },
    ],
  },
};

/** @param {Step[]} steps */
export const list = (steps) =>
  html(
    "ol",
    { class: "steps" },
    steps.map(({ text, run, view }) => {
      const step = html("li", {}, html("p", {}, text));
      if (run) put(step, command(run).element);
      if (view) put(step, html("p", {}, link(view[1], view[2] ?? {}, view[0])));
      return step;
    }),
  );

/** @type {import("./main.js").View} */
export function help(_, { kind = "" }) {
  const found = /** @type {Record<string, Help>} */ (GUIDE)[kind];
  if (!found) return { title: "Help", content: html("p", {}, "There is no help for that. ", link("now", {}, "Back")) };
  const back = html("p", {}, link("now", {}, "Back to what happens now"));
  return { title: found.title, content: [html("p", { class: "lead" }, found.why), html("h2", {}, "What to do"), list(found.steps), back] };
}
