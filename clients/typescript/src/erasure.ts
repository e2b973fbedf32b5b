import { readJson } from "./responses.js";
import { sleep } from "./retries.js";
import type { RequestOptions } from "./transport.js";

const pollIntervalMs = 2000;
const counts = ["originals", "trashEntries", "jobs", "events", "uploads"] as const;

/** The numbers of things that an erasure has removed. A server's crash can make them too low. */
export interface Erasure {
  /** The stored originals. */
  originals: number;
  /** The entries of the trash. */
  trashEntries: number;
  /** The jobs, each with its source, its results and its webhook delivery. */
  jobs: number;
  /** The events of uploads. */
  events: number;
  /** The unfinished uploads. */
  uploads: number;
  /** Whether the server's bucket is versioned, and keeps old versions of the erased files. */
  versionsRemain?: boolean;
}

/** The options for erasing originals. */
export interface EraseOptions extends RequestOptions {
  /** Whether to count what would be erased, and change nothing. */
  dryRun?: boolean;
  /** Called while the server is working, with a text that completes "Waiting for ...". */
  onWait?: (waitingFor: string) => void;
}

interface ErasureStep extends Erasure {
  complete: boolean;
  next?: string;
  waitingFor?: string;
}

/** Repeats the request of an erasure until the server reports that it is complete. */
export async function runErasure(
  send: (cursor?: string) => Promise<Response>,
  { onWait, signal }: EraseOptions,
): Promise<Erasure> {
  const total: Erasure = { originals: 0, trashEntries: 0, jobs: 0, events: 0, uploads: 0 };
  for (let cursor: string | undefined; ; ) {
    const step = await readJson<ErasureStep>(await send(cursor), "complete");
    for (const name of counts) total[name] += step[name];
    if (step.complete) return { ...total, versionsRemain: step.versionsRemain ?? false };
    cursor = step.next;
    if (step.waitingFor === undefined) continue;
    onWait?.(step.waitingFor);
    await sleep(pollIntervalMs, signal);
  }
}
