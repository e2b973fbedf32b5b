export default {
  images: {
    // This is the only line that a site needs in order to use Millrace.
    path: `${process.env.MILLRACE_URL}/_next/image`,
    // These settings apply to the optimizer of Next.js, with which the test compares Millrace.
    remotePatterns: [new URL(`${process.env.REMOTE_URL}/allowed/**`)],
    dangerouslyAllowLocalIP: true,
  },
  experimental: { cpus: 1 },
};
