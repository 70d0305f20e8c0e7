// The offset history as a sequence of points in time.

/**
 * A history entry or a bookmark. `position` is how many records the group was ahead of its present offsets, summed
 * over its partitions. It is null before a gap in the history.
 * @typedef {{key: string, timeMillis: number, position: number | null} & (
 *   {kind: Api.HistoryEntry["cause"], entry: Api.HistoryEntry} | {kind: "bookmark", bookmark: Api.Bookmark})} Point
 */

/** @typedef {{entries: Api.HistoryEntry[], undoableId: number | null}} Entries newest first */

// What a node keeps by default: 10,000 commits and 1,000 other entries.
const ENTRIES_MAX = 11_000;

/**
 * Loads the entries that are newer than the known ones, and returns all of them.
 * @param {(query: {before: number | null, limit: number}) => Promise<Api.History>} loadPage
 * @param {Api.HistoryEntry[]} known newest first
 * @returns {Promise<Entries>}
 */
export async function loadEntries(loadPage, known) {
  let page = await loadPage({ before: null, limit: known.length > 0 ? 20 : 1000 });
  const { undoableId } = page;
  const entries = [...page.entries];
  while (page.nextBefore !== null && entries.length < ENTRIES_MAX) {
    // The time distinguishes the entries of a group that was deleted and created again.
    const oldest = entries.at(-1);
    const overlap = known.findIndex(({ id, timeMillis }) => id === oldest?.id && timeMillis === oldest.timeMillis);
    if (overlap >= 0) return { entries: bounded([...entries, ...known.slice(overlap + 1)]), undoableId };
    page = await loadPage({ before: page.nextBefore, limit: 1000 });
    entries.push(...page.entries);
  }
  return { entries, undoableId };
}

/**
 * Drops the oldest commits first, as the node does.
 * @param {Api.HistoryEntry[]} entries
 */
function bounded(entries) {
  return entries.filter((entry, i) => i < ENTRIES_MAX || entry.cause !== "commit");
}

/**
 * @param {Api.HistoryEntry[]} entries newest first
 * @param {Api.Bookmark[]} bookmarks
 * @returns {Point[]} oldest first
 */
export function toPoints(entries, bookmarks) {
  const waiting = bookmarks.toSorted((a, b) => a.timeMillis - b.timeMillis);
  const undoneBy = new Map(entries.map((entry) => [entry.undoneId, entry.id]));
  /** @type {Point[]} */
  const points = [];
  /** @type {number | null} */
  let position = 0;
  /** @param {number} since */
  const addBookmarks = (since) => {
    for (let bookmark; (bookmark = waiting.at(-1)) && bookmark.timeMillis >= since; waiting.pop()) {
      points.push({
        key: `bookmark:${bookmark.name}`,
        kind: "bookmark",
        timeMillis: bookmark.timeMillis,
        position,
        bookmark,
      });
    }
  };
  for (const [i, loaded] of entries.entries()) {
    if (i > 0 && entries[i - 1].id !== loaded.id + 1) position = null;
    addBookmarks(loaded.timeMillis);
    // An entry may have been undone after it was loaded.
    const entry = { ...loaded, undoneById: undoneBy.get(loaded.id) ?? loaded.undoneById };
    points.push({ key: String(entry.id), kind: entry.cause, timeMillis: entry.timeMillis, position, entry });
    if (position !== null) position += entry.backwardRecords - entry.forwardRecords;
  }
  position = null;
  addBookmarks(-Infinity);
  return points.reverse();
}

const SECOND = 1000;
const TICK_STEPS = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 21_600, 43_200, 86_400].map(
  (seconds) => seconds * SECOND,
);

/**
 * Returns at most about `countMax` round times of the local time zone.
 * @param {number} from
 * @param {number} until
 * @param {number} countMax
 */
export function timeTicks(from, until, countMax) {
  const wanted = (until - from) / countMax;
  const day = 86_400 * SECOND;
  const step = TICK_STEPS.find((candidate) => candidate >= wanted) ?? Math.ceil(wanted / day) * day;
  const zone = new Date(until).getTimezoneOffset() * 60 * SECOND;
  const times = [];
  for (let time = Math.ceil((from - zone) / step) * step + zone; time <= until; time += step) times.push(time);
  return { step, times };
}

/**
 * Returns up to five round integers from `low` to `high`.
 * @param {number} low
 * @param {number} high
 */
export function valueTicks(low, high) {
  const wanted = Math.max(1, (high - low) / 4);
  const power = 10 ** Math.floor(Math.log10(wanted));
  const step = power * ([1, 2, 5].find((factor) => factor * power >= wanted) ?? 10);
  const values = [];
  for (let value = Math.ceil(low / step) * step; value <= high; value += step) values.push(value + 0);
  return values;
}
