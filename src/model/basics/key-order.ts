/** What a list of keys can be sorted by: the name, or a number of which the largest comes first. */
export const keyOrders = ['key', 'size', 'writes', 'revision', 'versions', 'total'] as const;

export type KeyOrder = (typeof keyOrders)[number];
