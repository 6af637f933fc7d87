declare module 'asciichart' {
  export type PlotConfig = {
    readonly offset: number;
    readonly format: (value: number, row: number) => string;
    readonly symbols?: readonly string[];
  };
  /** Without a height, a row is one step of the values. */
  export function plot(series: readonly number[], config: PlotConfig): string;
}
