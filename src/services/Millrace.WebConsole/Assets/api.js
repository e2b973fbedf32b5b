// Sends requests to the image API through the console, which adds the session's credential.
/* global fetch */

/**
 * @param {number} status The HTTP status, or 0 if no response arrived.
 * @param {string} body
 */
export function describeProblem(status, body) {
  if (status === 0) return "The server could not be reached.";
  try {
    const { title, detail } = JSON.parse(body);
    return [title, detail].filter(Boolean).join(". ");
  } catch {
    return `The server responded with status ${status}.`;
  }
}

export class ApiError extends Error {
  /**
   * @param {number} status The HTTP status, or 0 if no response arrived.
   * @param {string} body
   */
  constructor(status, body = "") {
    super(describeProblem(status, body));
    this.status = status;
  }
}

/**
 * Returns the body of a successful response.
 * @param {string} path
 * @param {RequestInit} options
 */
export async function send(path, options = {}) {
  try {
    const response = await fetch(`_api/${path}`, options);
    if (!response.ok) throw new ApiError(response.status, await response.text());
    return { body: await response.blob(), headers: response.headers };
  } catch (error) {
    throw error instanceof ApiError ? error : new ApiError(0);
  }
}

/**
 * @param {string} path
 * @param {RequestInit} options
 */
export async function getJson(path, options = {}) {
  return JSON.parse(await (await send(path, options)).body.text());
}
