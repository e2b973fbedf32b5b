// Runs the benchmark's conversions with sharp, set up as its documentation describes. The processes share one port.
// A GET request names a file in the given directory, and a POST request uploads the image.
import cluster from 'node:cluster';
import { readFile } from 'node:fs/promises';
import http from 'node:http';
import path from 'node:path';
import sharp from 'sharp';

const [port, optimise, processes = '2', threads = '1', fast = 'true', folder = '.'] = process.argv.slice(2);

const readSource = async (request, url) => {
  if (request.method === 'GET') return readFile(path.join(folder, path.basename(url.pathname)));
  const chunks = [];
  for await (const chunk of request) chunks.push(chunk);
  return Buffer.concat(chunks);
};

const convert = (source, query, format) => {
  const image = sharp(source, { animated: query.has('animated') }).rotate();
  if (query.has('crop')) {
    const [left, top, width, height] = query.get('crop').split(',').map(Number);
    image.extract({ left, top, width, height });
  }
  if (query.has('trim')) image.trim({ threshold: Number(query.get('trim')) });
  if (query.has('rotate')) image.rotate(Number(query.get('rotate')));
  image.resize({
    width: Number(query.get('width') ?? 300),
    withoutEnlargement: !query.has('enlarge'),
    fastShrinkOnLoad: fast === 'true',
    ...(query.has('smart') && { height: Number(query.get('smart')), position: sharp.strategy.attention }),
    ...(query.has('fit') && { height: Number(query.get('height')), fit: query.get('fit'), background: 'white' }),
  });
  if (query.has('flatten')) image.flatten({ background: 'white' });
  if (query.has('flop')) image.flop();
  if (query.has('gray')) image.grayscale();
  if (query.has('contrast')) image.linear(Number(query.get('contrast')), 128 * (1 - Number(query.get('contrast'))));
  if (query.has('blur')) image.blur(Number(query.get('blur')));
  if (query.has('metadata')) image.keepMetadata();
  if (query.has('watermark')) {
    image.composite([{ input: path.join(folder, path.basename(query.get('watermark'))), gravity: 'southeast' }]);
  }
  if (query.has('sharpen')) image.sharpen({ sigma: Number(query.get('sharpen')), m1: 0, m2: 3 });
  if (query.has('padding')) {
    const side = Number(query.get('padding'));
    image.extend({ top: side, bottom: side, left: side, right: side, background: 'white' });
  }
  const options = format === 'jpeg' ? { optimiseCoding: optimise === 'true', progressive: query.has('progressive') } : {};
  if (format !== 'png' && Number(query.get('quality'))) options.quality = Number(query.get('quality'));
  if (format !== 'png' && query.get('effort')) options.effort = Number(query.get('effort'));
  return image.toFormat(format, options).toBuffer();
};

const handleRequest = async (request, response) => {
  try {
    const url = new URL(request.url, 'http://localhost');
    const format = url.searchParams.get('format') ?? 'jpeg';
    const data = await convert(await readSource(request, url), url.searchParams, format);
    response.writeHead(200, { 'Content-Type': `image/${format}`, 'Content-Length': data.length });
    response.end(data);
  } catch (error) {
    response.writeHead(422);
    response.end(String(error));
  }
};

if (port === '--version') {
  console.log(`${sharp.versions.sharp} with libvips ${sharp.versions.vips}`);
} else if (cluster.isPrimary) {
  for (let i = 0; i < Number(processes); i++) cluster.fork();
} else {
  sharp.cache(false);
  sharp.concurrency(Number(threads));
  http.createServer(handleRequest).listen(Number(port), '127.0.0.1');
}
