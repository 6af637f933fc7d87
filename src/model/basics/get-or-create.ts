type Store<Key, Value> = {
  has(key: Key): boolean;
  get(key: Key): Value | undefined;
  set(key: Key, value: Value): unknown;
};

/** The value of a key in a Map or WeakMap. When there is none yet, `create` makes it, and it is kept. */
export function getOrCreate<Key, Value>(store: Store<Key, Value>, key: Key, create: () => Value): Value {
  const found = store.get(key);
  if (found !== undefined || store.has(key)) return found as Value;
  const created = create();
  store.set(key, created);
  return created;
}

/**
 * The function, with a memory of what it made of the last `most` things. What is asked for again only about the newest samples does not belong
 * into a WeakMap: that keeps it as long as the history keeps the samples.
 */
export function rememberRecent<Of, Made>(make: (of: Of) => Made, most = 2): (of: Of) => Made {
  const made = new Map<Of, Made>();
  return (of) => {
    const known = made.get(of);
    if (known !== undefined || made.has(of)) return known as Made;
    const found = make(of);
    made.set(of, found);
    const [oldest] = made.size > most ? made.keys() : [];
    if (oldest !== undefined) made.delete(oldest);
    return found;
  };
}
