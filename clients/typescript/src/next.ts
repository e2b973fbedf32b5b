"use client";

import { selectFromNextSrc } from "./next-src.js";

/**
 * A loader for the Next.js `<Image>` component. It selects one of the URLs that `ImageUrlSigner.nextSrc` has signed,
 * and returns any other `src` unchanged. The signature covers the quality, so the `quality` property has no effect.
 */
export default function millraceLoader({ src, width }: { src: string; width: number }): string {
  return selectFromNextSrc(src, width);
}
