// A blocking classic script, so that the first paint already has the chosen theme.
try {
  const theme = localStorage.getItem("funes-theme");
  if (theme) document.documentElement.dataset["theme"] = theme;
} catch {
  // Without storage, the console follows the system.
}
