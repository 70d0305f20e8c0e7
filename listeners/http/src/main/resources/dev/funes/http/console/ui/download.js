const KEPT_MILLIS = 60_000;

/**
 * Has the browser save a file.
 * @param {string} name
 * @param {BlobPart[]} parts
 */
export function download(name, parts) {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob(parts, { type: "application/octet-stream" }));
  link.download = name;
  link.click();
  // No event reports that the browser has read the data.
  setTimeout(() => URL.revokeObjectURL(link.href), KEPT_MILLIS);
}
