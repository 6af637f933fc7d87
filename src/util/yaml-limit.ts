/**
 * The number of characters that all aliases of a YAML file can expand to. Aliases that refer to each other expand a
 * few hundred bytes to gigabytes.
 */
export const maxAliasedLength = 2 * 2 ** 20;

export const aliasLimitReason = `aliases expand to more than ${maxAliasedLength / 2 ** 20} MiB`;
