/** An error whose message can include advice. `problem.text` omits it, and `problem.brief` also omits directories. */
export class AdvisedError extends Error {
  readonly problem: { readonly text: string; readonly brief: string };

  constructor(message: string, text: string, brief = text) {
    super(message);
    this.problem = { text, brief };
  }
}
