package dev.funes.chaos.fault;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** The ways to corrupt a file. */
public enum FileCorruption {
  /** Flips one bit. */
  FLIP {
    @Override
    String inject(Path file, RandomGenerator random) throws IOException {
      try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
        // Avoid the tail, which recovery may discard anyway or which may be zero padding.
        long position = used(opened) * random.nextInt(5, 60) / 100;
        int bit = random.nextInt(Byte.SIZE);
        opened.seek(position);
        int before = opened.read();
        opened.seek(position);
        opened.write(before ^ (1 << bit));
        return "flipped bit %d of byte %d of %d".formatted(bit, position, opened.length());
      }
    }
  },
  TRUNCATE {
    @Override
    String inject(Path file, RandomGenerator random) throws IOException {
      try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
        long before = opened.length();
        long after = used(opened) * random.nextInt(5, 60) / 100;
        opened.setLength(after);
        return "truncated from %d bytes to %d".formatted(before, after);
      }
    }
  },
  DELETE {
    @Override
    String inject(Path file, RandomGenerator random) throws IOException {
      Files.delete(file);
      return "deleted";
    }
  },
  /** Zeroes one block. */
  ZERO {
    @Override
    String inject(Path file, RandomGenerator random) throws IOException {
      try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "rw")) {
        long position = used(opened) * random.nextInt(5, 60) / 100;
        int bytes = (int) Math.min(512, Math.max(1, used(opened) - position));
        opened.seek(position);
        opened.write(new byte[bytes]);
        return "zeroed %d bytes at position %d".formatted(bytes, position);
      }
    }
  };

  /** Corrupts the file and returns a description of the change. */
  abstract String inject(Path file, RandomGenerator random) throws IOException;

  String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Returns the length without trailing zero padding. */
  private static long used(RandomAccessFile file) throws IOException {
    byte[] content = new byte[(int) Math.min(file.length(), 64 << 20)];
    file.seek(0);
    file.readFully(content);
    int end = content.length;
    while (end > 1 && content[end - 1] == 0) {
      end--;
    }
    return end;
  }
}
