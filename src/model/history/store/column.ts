const initialCapacity = 64;

/** A ring buffer with one lazily computed number per sample. It grows to cover the oldest sample that is read. */
export class HistoryColumn {
  #values = new Float64Array(initialCapacity);
  /** The number of the sample in each slot, plus 1 so that 0 marks an empty slot. */
  #owners = new Int32Array(initialCapacity);
  readonly #compute: (sampleNumber: number) => number | undefined;

  constructor(compute: (sampleNumber: number) => number | undefined) {
    this.#compute = compute;
  }

  at(sampleNumber: number): number | undefined {
    const slot = sampleNumber & (this.#owners.length - 1);
    const value = this.#owners[slot] === sampleNumber + 1 ? this.#values[slot] : this.#fill(sampleNumber);
    return Number.isNaN(value) ? undefined : value;
  }

  #fill(sampleNumber: number): number {
    const value = this.#compute(sampleNumber) ?? Number.NaN;
    while ((this.#owners[sampleNumber & (this.#owners.length - 1)] ?? 0) > sampleNumber + 1) this.#grow();
    this.#store(sampleNumber, value);
    return value;
  }

  #store(sampleNumber: number, value: number): void {
    const slot = sampleNumber & (this.#owners.length - 1);
    this.#values[slot] = value;
    this.#owners[slot] = sampleNumber + 1;
  }

  #grow(): void {
    const [values, owners] = [this.#values, this.#owners];
    this.#values = new Float64Array(2 * values.length);
    this.#owners = new Int32Array(2 * owners.length);
    owners.forEach((owner, slot) => {
      if (owner > 0) this.#store(owner - 1, values[slot] ?? Number.NaN);
    });
  }
}

/** The columns of one history, by the function that defines them and by member id. */
export class ColumnStore<Definition> {
  readonly #byMember = new Map<string, Map<Definition, HistoryColumn>>();

  /** Returns the columns of a member, or those of the cluster for the id ''. */
  forMember(id: string): Map<Definition, HistoryColumn> {
    return this.#byMember.get(id) ?? this.#byMember.getOrInsertComputed(id, () => new Map());
  }

  /** Frees the columns of removed members. A column that is needed after all is computed again. */
  keepMembers(members: readonly { readonly id: string }[]): void {
    if (members.length === 0 || this.#byMember.size <= members.length + 1) return;
    for (const id of this.#byMember.keys())
      if (id !== '' && !members.some((member) => member.id === id)) this.#byMember.delete(id);
  }
}
