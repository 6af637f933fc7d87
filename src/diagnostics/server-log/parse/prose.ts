const pronoun = /(?:^|[\s(])(?:I|[Ww]e|[Oo]ur|[Mm]y|[Yy]our?)(?:'[a-z]{1,2})? [a-z]/;
const sentence = /^[\s>*#-]{0,9}[A-Z][a-z]*,?(?: [^\s:=]+){3}.*[.?!:]$/;
/** Programs chain their errors with colons instead of articles and verbs. */
const filler = / (?:the|a|an|is|was|are|were|and|but|that|this|it|after|when|with)(?= )/g;

/** Whether a person probably wrote the line. */
export function isProse(line: string): boolean {
  const text = line.slice(0, 500);
  return pronoun.test(text) || sentence.test(text) || (text.split(': ', 1)[0]?.match(filler)?.length ?? 0) >= 3;
}
