/** At this size, braille dots, eighth blocks and line centers all have short decimal coordinates. */
export const cell = { width: 10, height: 20 } as const;

/** A drawing primitive, positioned relative to the top left corner of its cell. */
export type Mark =
  | {
      readonly kind: 'box';
      readonly x: number;
      readonly y: number;
      readonly width: number;
      readonly height: number;
      /** From 0 to 1. Default: 1. */
      readonly opacity?: number;
    }
  | { readonly kind: DashKind; readonly x: number; readonly y: number; readonly width: number }
  /** `path` starts at x and y, and uses relative commands only. */
  | { readonly kind: 'outline'; readonly x: number; readonly y: number; readonly path: string };

export type DashKind = keyof typeof dashes;

/** Each row of dots is drawn as one dashed stroke, which starts with half a gap. */
export const dashes = {
  braille: { length: 3, gap: 2, height: 3 },
  quarters: { length: 1.5, gap: 1, height: 1 },
} as const;

export function box(x: number, y: number, width: number, height: number): Mark {
  return { kind: 'box', x, y, width, height };
}
