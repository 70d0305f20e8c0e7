import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { FUNES } from "./cluster.js";

const running = new Set();
process.on("exit", () => running.forEach((child) => child.kill("SIGKILL")));

/** The shell of a person with a profiles file of their own, in `directory`. */
export class Terminal {
  #directory;

  constructor(directory) {
    this.#directory = directory;
    this.profiles = join(mkdtempSync(join(directory, "home-")), "profiles.json");
  }

  /** Starts `funes` with the words of `line`. `out` and `err` grow, and `ended` gives the exit code. */
  start(line) {
    const env = { ...process.env, FUNES_PROFILES_FILE: this.profiles };
    const child = spawn(FUNES, line.split(" "), { cwd: this.#directory, env });
    const command = { child, out: "", err: "", ended: once(child, "close").then(([code]) => code) };
    child.stdout.on("data", (bytes) => (command.out += bytes));
    child.stderr.on("data", (bytes) => (command.err += bytes));
    running.add(child);
    return command;
  }

  /** Runs a command that must succeed, and returns its output. */
  async run(line) {
    return succeeds(this.start(line));
  }

  /** Ends the commands that a failed test has left. */
  static stopAll() {
    running.forEach((child) => child.kill("SIGKILL"));
    running.clear();
  }
}

export async function succeeds(command) {
  assert.equal(await command.ended, 0, command.err);
  return command.out;
}

/** Asserts the exit code, and that the only error is the last line. */
export async function fails(command, code, message) {
  assert.equal(await command.ended, code, command.err);
  const errors = command.err.slice(command.err.indexOf("funes: ")).trimEnd().split("\n");
  assert.equal(errors.length, 1, command.err);
  assert.match(errors[0], message);
}
