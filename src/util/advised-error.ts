/** An error whose message ends in advice. `problem` is the part before it, and `brief` omits the file's directory. */
export class AdvisedError extends Error {
  readonly problem: { readonly text: string; readonly brief: string };

  constructor(message: string, text: string, brief = text) {
    super(message);
    this.problem = { text, brief };
  }
}
