import type { Original } from "./originals.js";
import { follow, readJson, type Step } from "./responses.js";
import { formatQuery, formatTime } from "./text.js";
import type { RequestOptions, Transport } from "./transport.js";

const pageSize = 1000;

/** A deleted or replaced original that can be restored. */
export interface TrashEntry {
  /** Identifies the entry. A path can have several entries. */
  id: string;
  /** Why the original is in the trash: `deleted` or `replaced`. */
  reason: string;
  /** The original as it was before. */
  original: Original;
  /** When the original was deleted or replaced. */
  deletedAt: string;
  /** When the entry expires. */
  expiresAt: string;
}

/** Selects entries of the trash. An empty filter selects all. */
export interface TrashFilter {
  /** The text with which the paths must start, such as `shoes/`. */
  prefix?: string | undefined;
  /** The earliest time of deletion or replacement. A string is a time such as an entry's `deletedAt`. */
  since?: Date | string | undefined;
  /** The latest time of deletion or replacement. */
  until?: Date | string | undefined;
}

export interface TrashStatus {
  /** The period for which entries are kept. */
  keepSeconds: number;
  /** The number of entries. */
  count: number;
  /** The size of all entries. */
  bytes: number;
}

export interface RestoreOptions extends RequestOptions {
  /** Whether another file at the path is moved to the trash. Default: false. */
  overwrite?: boolean | undefined;
}

export interface RestoreResult {
  /** The number of restored originals. It is too low if a response was lost. */
  restored: number;
  /** The entries that were not restored, one for each path. */
  skipped: SkippedEntry[];
}

/** An entry that was not restored. */
export interface SkippedEntry {
  id: string;
  /** The entry's path, or null if the API key cannot read originals. */
  path?: string | null;
  /** The error code, such as `precondition-failed` if another file has the path. */
  code: string;
}

interface Page extends Step {
  entries: TrashEntry[];
  keepSeconds: number;
  trashCount: number;
  trashBytes: number;
}

/** Lists, restores and permanently deletes originals that were deleted or replaced. */
export class Trash {
  readonly #transport: Transport;

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  /** Lists entries, newest first. Requests pages as needed. */
  async *list(filter: TrashFilter = {}, { signal }: RequestOptions = {}): AsyncGenerator<TrashEntry, void> {
    const query = { ...toFields(filter), limit: pageSize };
    for await (const page of follow((cursor) => this.#getPage({ ...query, cursor }, signal))) yield* page.entries;
  }

  /** Returns the period and the size of the trash. */
  async getStatus({ signal }: RequestOptions = {}): Promise<TrashStatus> {
    const page = await this.#getPage({ limit: 1 }, signal);
    return { keepSeconds: page.keepSeconds, count: page.trashCount, bytes: page.trashBytes };
  }

  /** Sets the period for which entries are kept, up to 30 days. It applies to existing entries too. */
  async setKeep(keepSeconds: number, { signal }: RequestOptions = {}): Promise<void> {
    await this.#post<{ keepSeconds: number }>("configure-trash", { keepSeconds }, "keepSeconds", signal);
  }

  /**
   * Restores an entry to a path, which is usually the entry's own. Fails with `precondition-failed` if another file
   * has the path.
   */
  restore(id: string, path: string, { overwrite, signal }: RestoreOptions = {}): Promise<Original> {
    return this.#post<Original>("restore", { id, path, overwrite }, "source", signal);
  }

  /**
   * Restores each selected path to the version that it had at `since`, or to its last version if the filter has no such
   * time. `overwrite` requires `since`. Repeating an interrupted call finishes it.
   */
  async restoreAll(filter: TrashFilter, { overwrite, signal }: RestoreOptions = {}): Promise<RestoreResult> {
    const fields = { ...toFields(filter), overwrite };
    const steps = follow((cursor) =>
      this.#post<RestoreResult & Step>("restore-prefix", { ...fields, cursor }, "restored", signal),
    );
    const skipped = new Map<string, SkippedEntry>();
    let restored = 0;
    for await (const step of steps) {
      restored += step.restored;
      for (const entry of step.skipped) {
        if (!skipped.has(entry.path ?? entry.id)) skipped.set(entry.path ?? entry.id, entry);
      }
    }
    return { restored, skipped: [...skipped.values()] };
  }

  /** Deletes an entry permanently. Succeeds even if there is no such entry. */
  async delete(id: string, { signal }: RequestOptions = {}): Promise<void> {
    if (!id) throw new TypeError("The ID of the entry is missing.");
    await this.#post<{ deleted: number }>("empty-trash", { id }, "deleted", signal);
  }

  /** Deletes the selected entries permanently, and returns their number. */
  async empty(filter: TrashFilter = {}, { signal }: RequestOptions = {}): Promise<number> {
    const fields = { ...toFields(filter), all: true };
    const steps = follow((cursor) =>
      this.#post<{ deleted: number } & Step>("empty-trash", { ...fields, cursor }, "deleted", signal),
    );
    let deleted = 0;
    for await (const step of steps) deleted += step.deleted;
    return deleted;
  }

  async #post<T extends object>(action: string, body: object, field: keyof T, signal?: AbortSignal): Promise<T> {
    const request = { method: "POST", body: JSON.stringify(body), signal };
    return readJson<T>(await this.#transport.send(`v1/originals:${action}`, request, true), field);
  }

  async #getPage(query: Record<string, string | number | undefined>, signal?: AbortSignal): Promise<Page> {
    const response = await this.#transport.send(`v1/originals:trash?${formatQuery(query)}`, { signal });
    return readJson<Page>(response, "entries");
  }
}

// A mistake in untyped code, such as empty("shoes/") or an invalid date, must not select the whole trash.
function toFields(filter: TrashFilter): Record<string, string | undefined> {
  if (typeof filter !== "object" || Object.keys(filter).some((name) => !["prefix", "since", "until"].includes(name))) {
    throw new TypeError("A filter must be an object with only the fields prefix, since and until.");
  }
  return { prefix: filter.prefix, since: formatTime(filter.since), until: formatTime(filter.until) };
}
