export type ConsentPrompt = {
  readonly text: string;
  /** A word to type, so that nobody confirms by habit or in the wrong cluster. Without it, y or Enter is enough. */
  readonly confirm?: Confirmation | undefined;
};

export type Confirmation = {
  readonly word: string;
  /** Describes the word: "the name of the member". */
  readonly description: string;
};

/** Resolves to whether the user agrees. Rejects if there is nobody to prompt. */
export type AskUser = (prompt: ConsentPrompt) => Promise<boolean>;

/** An operation and the prompt that guards it. The prompt is undefined if no confirmation is needed. */
export type GuardedRun<Run> = { readonly prompt: ConsentPrompt | undefined; readonly run: Run };

/** Returns `run` unless the user declines. All confirmations go through here, so no caller can forget to prompt. */
export async function requireConsent<Run>({ prompt, run }: GuardedRun<Run>, ask: AskUser): Promise<Run | undefined> {
  return prompt === undefined || (await ask(prompt)) ? run : undefined;
}
