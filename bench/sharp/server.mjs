// Runs the benchmark's conversion with sharp, set up as its documentation describes. The processes share one port.
import cluster from 'node:cluster';
import http from 'node:http';
import sharp from 'sharp';

const [port, optimise, processes = '2', threads = '1', fast = 'true'] = process.argv.slice(2);

const handleRequest = async (request, response) => {
  try {
    const query = new URL(request.url, 'http://localhost').searchParams;
    const width = Number(query.get('width') ?? 300);
    const format = query.get('format') ?? 'jpeg';
    const options = format === 'jpeg' ? { optimiseCoding: optimise === 'true' } : {};
    for (const name of ['quality', 'effort']) if (query.has(name)) options[name] = Number(query.get(name));
    const chunks = [];
    for await (const chunk of request) chunks.push(chunk);
    const { data } = await sharp(Buffer.concat(chunks))
      .rotate()
      .resize({ width, withoutEnlargement: true, fastShrinkOnLoad: fast === 'true' })
      .toFormat(format, options)
      .toBuffer({ resolveWithObject: true });
    response.writeHead(200, { 'Content-Type': `image/${format}`, 'Content-Length': data.length });
    response.end(data);
  } catch (error) {
    response.writeHead(422);
    response.end(String(error));
  }
};

if (cluster.isPrimary) {
  for (let i = 0; i < Number(processes); i++) cluster.fork();
} else {
  sharp.cache(false);
  sharp.concurrency(Number(threads));
  http.createServer(handleRequest).listen(Number(port), '127.0.0.1');
}
