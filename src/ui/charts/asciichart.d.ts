declare module 'asciichart' {
  export type PlotConfig = {
    readonly offset: number;
    readonly format: (value: number, row: number) => string;
    readonly symbols?: readonly string[];
  };
  /** Without a `height` option, each row is one unit. */
  export function plot(series: readonly number[], config: PlotConfig): string;
}
