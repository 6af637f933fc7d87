// Errors quote their input, and users put passwords and keys in the wrong places. Code that reads input notes the parts
// that could be secret, and code that prints an error redacts them. The code in between needs no special case.

/** Whether the text is a key or a long token in any common encoding, rather than a path, a URL or a name. */
export function isKeyMaterial(text: string): boolean {
  if (/(?:BEGIN|END)[ A-Z]* (?:PRIVATE KEY|CERTIFICATE)|-----BEGIN |(?:\b[\da-fA-F]{2,4}[:\s]+){16}/.test(text))
    return true;
  // A valid URL or ARN can contain a token or a generated name.
  return !/^https?:\/\/|^arn:|\?/i.test(text) && findTokens(text).some((token) => token.length >= 40);
}

/** Returns the parts of a value that look like a key, a token or a password. */
export function findSecrets(text: string): string[] {
  if (isKeyMaterial(text) || text.split('/').some((name) => name.length > maxFileNameLength))
    return [text, ...text.split(/[:=.]/)];
  return [...findTokens(text), ...passwordPatterns.flatMap((pattern) => pattern.exec(text)?.[1] ?? [])];
}

/** Makes `redactSecrets` remove these texts from now on. */
export function noteSecrets(secrets: readonly string[]): void {
  // An error can quote one item of a list, a normalized path or an escaped string.
  for (const secret of secrets)
    for (const part of [secret, ...secret.split(/[\s,/'"\\]+/)]) if (part.length >= 3) noted.add(foldCase(part));
}

/** Like `noteSecrets`, but defers the search until there is an error to redact. */
export function noteSecretsLazily(find: () => readonly string[]): void {
  deferred.push(find);
}

/** Replaces the noted secrets in an error message. Call it before the message is escaped, wrapped or truncated. */
export function redactSecrets(message: string): string {
  for (const find of deferred.splice(0)) noteSecrets(find());
  if (noted.size === 0) return message;
  const folded = foldCase(message);
  const isSecret = new Uint8Array(message.length);
  for (const secret of noted)
    for (let at = folded.indexOf(secret); at >= 0; at = folded.indexOf(secret, at + secret.length)) {
      // A short secret can occur inside an ordinary word by chance.
      const isInWord = /[a-z\d]/.test(folded.charAt(at - 1) + folded.charAt(at + secret.length));
      if (secret.length >= 6 || !isInWord) isSecret.fill(1, at, at + secret.length);
    }
  const masked = message.replace(/./gs, (unit, at: number) => (isSecret[at] === 1 ? '\0' : unit));
  return masked.replace(/\0+(?:[\s,/'"\\]+(?:[\w+=]{1,2}[\s,/'"\\]+)*\0+)*/g, '<redacted>');
}

const noted = new Set<string>();
const deferred: (() => readonly string[])[] = [];

const maxFileNameLength = 255;

/** Unlike `toLowerCase`, keeps the length. */
const foldCase = (text: string): string => text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());

/** These have a colon but no password: a scheme, an ARN, IPv6, a time of day, a port and a remote path. */
const notCredentials =
  /(?:https?|unixs?|arn):|[\da-f]{0,4}:[\da-f]{0,4}:|[\w.-]*[-_T]\d\d:\d\d|[\w.-]+:(?:\d{1,5}(?![^\s,/?])|\/[a-z]*\/)/;

/** The first group of each pattern is the secret. */
const passwordPatterns = [
  // NAME:PASSWORD, alone or in a list.
  new RegExp(`(?:^|[\\s,="']|://)(?!${notCredentials.source})[a-z_][\\w.@-]{1,63}:(.+)`, 'is'),
  // The credentials and the query of a URL.
  /^[^/]*\/\/(.+)@/s,
  /^https?:[^?]*\?(.+)/is,
  // A value after its label, such as ETCDCTL_PASSWORD=VALUE.
  /^[\w-]{0,30}(?:pass|pwd|token|secret|bearer)[\w-]{0,30}[\s=]+(.+)/is,
];

function findTokens(text: string): string[] {
  const base64 = (text.match(/[\w+/-]{20,}=*/g) ?? []).filter(isRandomText);
  // Hashes are common in the names of directories, files and hosts.
  if (/\/|\.[a-z][a-z\d]{1,7}(?::\d+)?$/.test(text)) return base64;
  const singleCase = text.match(/[a-z\d]{32,}|\b[a-z\d]{6}\.[a-z\d]{16}$|^[\da-f]{8}-[\da-f-]{27}$/gi) ?? [];
  return [...base64, ...singleCase.filter((token) => /\d/.test(token))];
}

/** Base64 switches between upper case, lower case and digits at 6 of 10 characters. Names do so far less often. */
export function isRandomText(text: string): boolean {
  const share = (pattern: RegExp) => (text.match(pattern)?.length ?? 0) / text.length;
  return share(/[A-Z]/g) > 0.18 && share(/[a-z]/g) > 0.15 && share(/[A-Z]+|[a-z]+|\d+/g) - share(/[/_-]/g) > 0.33;
}
