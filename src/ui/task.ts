import type { AskUser, ConsentPrompt } from '../model/core/consent.ts';
import { errorMessage } from '../text/errors.ts';

/** A diagnostic or cluster action that is running in the background or waiting for confirmation. */
export type Task = {
  readonly confirm: () => void;
  /** An action stops after its current step, and a diagnostic after cleaning up. */
  readonly cancel: () => void;
};

export function startTask<Event>(
  run: (signal: AbortSignal, confirm: AskUser) => AsyncIterable<Event>,
  handlers: {
    readonly onPrompt: (question: ConsentPrompt) => void;
    readonly onEvent: (event: Event, isCanceled: boolean) => void;
    readonly onError: (text: string, isCanceled: boolean) => void;
    readonly onEnd: (isCanceled: boolean) => void;
  },
): Task {
  const controller = new AbortController();
  const { signal } = controller;
  let resolvePrompt: ((isConfirmed: boolean) => void) | undefined;
  const confirm: AskUser = (question) =>
    new Promise((resolve) => {
      resolvePrompt = resolve;
      if (signal.aborted) resolve(false);
      else handlers.onPrompt(question);
    });
  const consumeEvents = async () => {
    for await (const event of run(signal, confirm)) handlers.onEvent(event, signal.aborted);
  };
  consumeEvents()
    .catch((error: unknown) => handlers.onError(errorMessage(error), signal.aborted))
    .finally(() => handlers.onEnd(signal.aborted));
  return {
    confirm: () => resolvePrompt?.(true),
    cancel() {
      controller.abort();
      resolvePrompt?.(false);
    },
  };
}
