/** Called periodically with the total number of bytes read. */
export type OnProgress = (bytes: number) => void;
