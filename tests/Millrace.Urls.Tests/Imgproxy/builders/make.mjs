// Generates urls.txt, which contains the URLs that two npm packages build for typical image requests. Run `npm ci`,
// run this script, and review the diff. The tests read only urls.txt and do not need Node.js.
import { createHmac } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { generateImageInfoUrl, generateUrl } from '@imgproxy/imgproxy-js-core';
import { Imgproxy } from 'imgproxy';

const key = '943b421c9eb07c830af81030552c86009268de4e532ba2ee2eab8247c6da0881';
const salt = '520f986b998545b4785e0defbc4f3c1203f22de2374a3d53cb7a7fe9fea309c5';
const photo = 'https://example.com/photos/a b.jpg?size=full&x=@1';
const photoInFolder = 'local:///harbour/a b.jpg';
// The imgproxy package signs plain source URLs before escaping them, so this URL must not need escaping.
const photoWithoutEscapes = 'https://example.com/photos/a.jpg';

const base64 = text => Buffer.from(text).toString('base64url');
const sign = path => createHmac('sha256', Buffer.from(key, 'hex'))
  .update(Buffer.from(salt, 'hex')).update(path).digest('base64url');

const core = [
  { width: 300 },
  { resize: { resizing_type: 'fill', width: 300, height: 200, enlarge: 1 } },
  { size: { width: 300, height: 200, extend: { extend: 1, gravity: { type: 'nowe' } } } },
  { resizing_type: 'force', width: 300, height: 200 },
  { resizing_type: 'fill-down', width: 300, height: 200 },
  { resizing_type: 'auto', width: 300, height: 200 },
  { min_width: 300, min_height: 200, zoom: 2 },
  { width: 300, dpr: 2, padding: 10 },
  { width: 300, enlarge: true, extend: { extend: true, gravity: { type: 'so', y_offset: 5 } } },
  { width: 300, height: 300, extend_aspect_ratio: { extend: true } },
  { gravity: { type: 'sm' }, resizing_type: 'fill', width: 30, height: 20 },
  { gravity: { type: 'fp', x: 0.25, y: 0.75 }, resizing_type: 'fill', width: 30, height: 20 },
  { gravity: { type: 'noea', x_offset: 5, y_offset: 0.1 }, resizing_type: 'fill', width: 30, height: 20 },
  { crop: { width: 0.5, height: 100, gravity: { type: 'no' } } },
  { crop: { width: 100, height: 100 }, gravity: { type: 'soea' } },
  { trim: { threshold: 10 } },
  { trim: { threshold: 10, color: 'ffffff', equal_hor: true } },
  { padding: { top: 10, right: 20, bottom: 30, left: 40 }, background: 'ff8800' },
  { padding: { top: 10, left: 40 }, background: { r: 255, g: 136, b: 0 }, background_alpha: 0.5 },
  { auto_rotate: false, rotate: 90, flip: { horizontal: true, vertical: false } },
  { blur: 1.5, sharpen: 0.7, pixelate: 5 },
  { brightness: 10, contrast: 1.2, saturation: 0.8 },
  { adjust: { brightness: 10, contrast: 1.2, saturation: 0.8 } },
  { monochrome: { intensity: 1 }, duotone: { intensity: 0.5, color1: '000000', color2: 'ffcc00' } },
  { watermark: { opacity: 0.5, position: 'soea', x_offset: 10, y_offset: 10, scale: 0.2 } },
  { watermark: { opacity: 0.5, position: 're' }, watermark_url: base64('https://example.com/mark.png') },
  { quality: 70, format: 'webp' },
  { format_quality: [{ format: 'jpeg', quality: 70 }, { format: 'avif', quality: 50 }], max_bytes: 50000 },
  { jpeg_options: { progressive: true }, png_options: { interlaced: true }, webp_options: { compression: 'lossless' } },
  { strip_metadata: false, strip_color_profile: false },
  { strip_metadata: true, keep_copyright: false },
  { page: 1, disable_animation: true },
  { raw: true, return_attachment: true, filename: { name: 'harbour' } },
  { skip_processing: ['gif', 'png'], cachebuster: 'v1', expires: 4102444800 },
  { fallback_image_url: base64('https://example.com/none.png'), bypass_cache: true, cache_tags: ['one', 'two'] },
  { preset: ['thumb', 'sharp'] },
  { max_src_resolution: 10, max_result_dimension: 500 },
  { gradient: { opacity: 0.5, color: '000000', direction: 'up' }, colorize: { opacity: 0.3, color: 'ff0000' } },
  { progressive_blur: { sigma: 10 }, unsharp_masking: { mode: 'always' }, dpi: 300 },
  { blur_areas: { sigma: 5, areas: [{ left: 0, top: 0, width: 0.5, height: 0.5 }] } },
  { autoquality: { method: 'dssim', target: 0.02 }, resizing_algorithm: 'lanczos2' },
];

const info = [
  {},
  { size: false, format: true, exif: false, iptc: false, xmp: false },
  { palette: 5, average: { average: true }, dominant_colors: { dominant_colors: true } },
  { blurhash: { x_components: 4, y_components: 3 }, thumb_hash: true },
];

const signer = new Imgproxy({ baseUrl: 'https://pictures.example.com', key, salt, encode: true });
const plain = new Imgproxy({ baseUrl: 'https://pictures.example.com', key, salt, encode: false });
const short = new Imgproxy({ baseUrl: 'https://pictures.example.com', key, salt, encode: true, signatureSize: 8 });
const builders = [
  plain.builder().resize('fill', 300, 200, false).gravity('noea').dpr(2),
  signer.builder().resize('fit', 300, 0).quality(70),
  signer.builder().width(300).height(200).enlarge(1).background('ff8800').blur(2).sharpen(1),
  plain.builder().crop(100, 50, 'so').format('png'),
  signer.builder().gravity({ x: 0.2, y: 0.8 }).resize('fill', 30, 20),
  signer.builder().watermark(0.5, 'soea', { x: 10, y: 10 }, 0.2),
  plain.builder().preset('thumb', 'sharp').cacheBuster('v1').expires(4102444800),
];

// The @imgproxy/imgproxy-js-core package expects source URLs that are already encoded.
const source = at => {
  const url = at % 3 === 2 ? photoInFolder : photo;
  return at % 2 === 0
    ? { value: encodeURI(url).replaceAll('?', '%3F').replaceAll('@', '%40'), type: 'plain' }
    : { value: base64(url), type: 'base64' };
};

const attempt = (write, what) => {
  try {
    return write();
  } catch (error) {
    throw new Error(`${JSON.stringify(what)}: ${error.message}`);
  }
};
const signed = path => `/${sign(path)}${path}`;
const lines = [
  '# @imgproxy/imgproxy-js-core',
  ...core.map((options, at) => attempt(() => signed(generateUrl(source(at), options)), options)),
  ...info.map((options, at) => attempt(() => `/info${signed(generateImageInfoUrl(source(at), options))}`, options)),
  '# imgproxy',
  ...builders.map((builder, at) => builder.generateUrl(
    builder.config.encode ? photo : photoWithoutEscapes, at === 1 ? 'webp' : undefined)),
  short.builder().width(300).generateUrl(photo),
];
writeFileSync(new URL('urls.txt', import.meta.url), lines.join('\n') + '\n');
