/*
 * packet-delay MICROSECONDS: reads packets from the TUN device that is its standard input, and
 * writes each back after the delay. It replaces netem, which not every kernel has.
 */
#define _GNU_SOURCE
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#define PACKETS_MAX 512
#define SECOND_NANOS 1000000000L

static struct packet {
  long due_nanos;
  ssize_t length;
  char bytes[1 << 16];
} packets[PACKETS_MAX];

static long now_nanos(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * SECOND_NANOS + now.tv_nsec;
}

static ssize_t checked(ssize_t result) {
  if (result < 0) {
    perror("packet-delay");
    exit(1);
  }
  return result;
}

int main(int count, char **arguments) {
  if (count != 2) {
    fputs("usage: packet-delay MICROSECONDS\n", stderr);
    return 2;
  }
  long delay_nanos = atol(arguments[1]) * 1000;
  prctl(PR_SET_TIMERSLACK, 1);
  for (long received = 0, sent = 0;;) {
    struct packet *oldest = &packets[sent % PACKETS_MAX];
    long left = sent < received ? oldest->due_nanos - now_nanos() : SECOND_NANOS;
    if (left <= 0) {
      checked(write(STDIN_FILENO, oldest->bytes, oldest->length));
      sent++;
      continue;
    }
    struct pollfd device = {STDIN_FILENO, received - sent < PACKETS_MAX ? POLLIN : 0, 0};
    struct timespec wait = {left / SECOND_NANOS, left % SECOND_NANOS};
    if (checked(ppoll(&device, 1, &wait, NULL)) > 0) {
      struct packet *newest = &packets[received++ % PACKETS_MAX];
      newest->length = checked(read(STDIN_FILENO, newest->bytes, sizeof newest->bytes));
      newest->due_nanos = now_nanos() + delay_nanos;
    }
  }
}
