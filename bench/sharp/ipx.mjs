// Serves a directory of images with ipx, set up as its documentation describes. The processes share one port.
import cluster from 'node:cluster';
import { createIPX, ipxFSStorage, serveIPX } from 'ipx';

const [port, dir, processes = '2'] = process.argv.slice(2);

if (cluster.isPrimary) {
  for (let i = 0; i < Number(processes); i++) cluster.fork();
} else {
  // All benchmarked servers apply the EXIF orientation.
  const ipx = createIPX({ storage: ipxFSStorage({ dir }), sharpOptions: { autoOrient: true } });
  await serveIPX(ipx, { port: Number(port), hostname: '127.0.0.1' }).ready();
}
