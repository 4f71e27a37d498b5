// What an app's server does with each library, as its manual says. `write` begins an answer and returns its text for the page
// that asked; `read` is what a page gets that comes back, null if the answer is complete and the app has it in its database.

import { EventType, RUN_CANCEL_REASON, resumeServerSentEventsResponse, toServerSentEventsResponse } from "@tanstack/ai";
import { DataStreamDecoder } from "assistant-stream";
import {
  createResumableAssistantStreamResponse,
  createResumableStreamContext as createAssistantContext,
  createResumeAssistantStreamResponse,
} from "assistant-stream/resumable";
import { createResumableStreamContext } from "resumable-stream/generic";

/** @typedef {(signal: AbortSignal) => AsyncIterable<string>} Model */

/** A stream of what a generator yields. */
const streamOf = (source) =>
  new ReadableStream({
    async pull(controller) {
      const { done, value } = await source.next();
      if (done) controller.close();
      else controller.enqueue(value);
    },
  });

/** Runs a model that can be stopped. */
async function* stoppable(answers, id, model, abort = new AbortController(), reason = undefined) {
  const over = answers.onStop(id, () => abort.abort(reason));
  try {
    yield* model(abort.signal);
  } finally {
    over();
  }
}

function resumableStream(answers) {
  const { publisher, subscriber } = answers;
  const context = createResumableStreamContext({ waitUntil: null, publisher, subscriber });
  return {
    write: (id, model) => context.resumableStream(id, () => streamOf(stoppable(answers, id, model))),
    read: (id) => context.resumeExistingStream(id),
  };
}

function assistantUi(answers) {
  const context = createAssistantContext({ store: answers.store });
  const text = (response) =>
    response.body.pipeThrough(new DataStreamDecoder()).pipeThrough(
      new TransformStream({
        transform(chunk, controller) {
          if (chunk.type === "text-delta") controller.enqueue(chunk.textDelta);
          if (chunk.type === "error") throw new Error(chunk.error);
        },
      }),
    );
  return {
    async write(id, model) {
      const callback = async (controller) => {
        for await (const word of stoppable(answers, id, model)) controller.appendText(word);
      };
      return text(await createResumableAssistantStreamResponse({ context, streamId: id, callback }));
    },
    async read(id) {
      const response = await createResumeAssistantStreamResponse({ context, streamId: id });
      if (!response.ok) throw new Error(`${response.status}`);
      return text(response);
    },
  };
}

function tanstack(answers) {
  /** The text of a response. In `state` a page keeps what it has, and the offset of that. */
  const text = (response, state) => {
    let rest = "";
    return response.body.pipeThrough(new TextDecoderStream()).pipeThrough(
      new TransformStream({
        transform(part, controller) {
          const events = (rest + part).split("\n\n");
          rest = events.pop();
          for (const event of events) {
            const field = (name) => event.split("\n").find((x) => x.startsWith(`${name}: `))?.slice(name.length + 2);
            const chunk = JSON.parse(field("data"));
            state.offset = field("id") ?? state.offset;
            if (chunk.type === "TEXT_MESSAGE_CONTENT") {
              state.text += chunk.delta;
              controller.enqueue(chunk.delta);
            }
            if (chunk.type === "RUN_ERROR" && chunk.code !== "aborted") throw new Error(chunk.message);
          }
        },
      }),
    );
  };
  async function* run(runId, words) {
    const [messageId, threadId] = ["m", "t"];
    yield { type: EventType.RUN_STARTED, runId, threadId };
    yield { type: EventType.TEXT_MESSAGE_START, messageId, role: "assistant" };
    for await (const delta of words) if (delta) yield { type: EventType.TEXT_MESSAGE_CONTENT, messageId, delta };
    yield { type: EventType.TEXT_MESSAGE_END, messageId };
    yield { type: EventType.RUN_FINISHED, runId, threadId, finishReason: "stop" };
  }
  return {
    async write(id, model, state = { text: "" }) {
      const abortController = new AbortController();
      const request = new Request("http://app.test/chat", { method: "POST", headers: { "X-Run-Id": id } });
      const words = stoppable(answers, id, model, abortController, RUN_CANCEL_REASON);
      return text(
        toServerSentEventsResponse(run(id, words), { abortController, durability: { adapter: answers.durability(request), batchWaitMs: 5 } }),
        state,
      );
    },
    async read(id, state = { text: "" }) {
      const query = state.offset ? "" : `?${new URLSearchParams({ runId: id, offset: "-1" })}`;
      const headers = state.offset ? { "Last-Event-ID": state.offset } : {};
      return text(resumeServerSentEventsResponse({ adapter: answers.durability(new Request(`http://app.test/chat${query}`, { headers })) }), state);
    },
  };
}

export const libraries = { "resumable-stream": resumableStream, "assistant-ui": assistantUi, "TanStack AI": tanstack };
