/** The operations of a conversion or a job. Every transform parameter is accepted under its name in the API. */
export interface Transform {
  /** The name of a preset. The other parameters override the preset's values. */
  preset?: string | undefined;
  width?: number | undefined;
  height?: number | undefined;
  fit?: "inside" | "cover" | "contain" | "fill" | "stretch" | "cover-down" | "auto" | "scale-down" | undefined;
  /** The output format, such as `webp`. Default: the source format. */
  format?: string | undefined;
  /** The output quality, from 1 to 100. */
  quality?: number | undefined;
  [parameter: string]: string | number | boolean | undefined;
}
