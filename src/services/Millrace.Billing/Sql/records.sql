-- What counts, each once. usage_once and usage_again are the raw segments, by the columns of UsageColumns: in
-- usage_again those of recorders some of whose segments overlap, so that one record may stand in two of them. On Trino,
-- Athena or Spark usage_again is the table over all segments, and usage_once is empty.
-- Lane 2 is of durable jobs: whoever told of a job, and however often, it is one job. Where its results are of several
-- classes it has a row for each: the one of its own class is the answer, with all bytes and pixels. Builds that did not
-- count results by class left both columns null; if one of them told of a job too, what the other says holds.
CREATE OR REPLACE VIEW counted AS
WITH jobs AS (
  SELECT min(tenant) AS tenant, min(at_ms) AS at_ms, min(class) AS class, min(bytes_in) AS bytes_in,
    min(bytes_out) AS bytes_out, min(pixels) AS pixels, min(results) AS results, max(avif_results) AS avif,
    max(animation_results) AS animation, bool_or(billable) AS billable
  FROM (
    SELECT id, tenant, at_ms, class, bytes_in, bytes_out, pixels, results, avif_results, animation_results, billable
    FROM usage_once
    WHERE lane = 2
    UNION ALL
    SELECT id, tenant, at_ms, class, bytes_in, bytes_out, pixels, results, avif_results, animation_results, billable
    FROM usage_again
    WHERE lane = 2
  ) AS told
  GROUP BY id
),
by_class AS (
  SELECT jobs.*, kinds.kind,
    CASE WHEN avif IS NULL THEN CASE WHEN kind = class THEN results ELSE 0 END
      WHEN kind = 1 THEN avif WHEN kind = 2 THEN animation ELSE results - avif - animation END AS of_kind
  FROM jobs
  CROSS JOIN (VALUES (0), (1), (2)) AS kinds (kind)
)
SELECT tenant, at_ms, lane, class, 1 AS answers, bytes_in, bytes_out, pixels, results, billable
FROM usage_once
WHERE lane <> 2
UNION ALL
SELECT min(tenant), min(at_ms), min(lane), min(class), 1, min(bytes_in), min(bytes_out), min(pixels), min(results),
  bool_or(billable)
FROM usage_again
WHERE lane <> 2
GROUP BY recorder, epoch, sequence
UNION ALL
SELECT tenant, at_ms, 2, kind, CASE WHEN kind = class THEN 1 ELSE 0 END,
  CASE WHEN kind = class THEN bytes_in ELSE 0 END, CASE WHEN kind = class THEN bytes_out ELSE 0 END,
  CASE WHEN kind = class THEN pixels ELSE 0 END, of_kind, billable
FROM by_class
WHERE kind = class OR of_kind > 0;
