package io.balsa.raft.benchmarks;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.SplittableRandom;

/**
 * An immutable array of 1 KiB values, in pages of 1 MiB. A modified table shares all pages but one
 * with the original.
 */
record Table(byte[][][] pages) {
  private static final int VALUE = 1 << 10;
  private static final int PAGE = 1 << 10;
  private static final int BUFFER = 1 << 16;

  static Table filled(int mebibytes) {
    SplittableRandom random = new SplittableRandom(1);
    byte[][][] pages = new byte[mebibytes][PAGE][VALUE];
    for (byte[][] page : pages) {
      for (byte[] value : page) {
        random.nextBytes(value);
      }
    }
    return new Table(pages);
  }

  int size() {
    return pages.length * PAGE;
  }

  byte[] get(int number) {
    return pages[number / PAGE][number % PAGE];
  }

  /** Replaces a value with one that starts with these bytes. Any number selects a value. */
  Table with(int number, byte[] beginning) {
    int i = Integer.remainderUnsigned(number, size());
    byte[][][] changed = pages.clone();
    changed[i / PAGE] = pages[i / PAGE].clone();
    changed[i / PAGE][i % PAGE] = Arrays.copyOf(beginning, VALUE);
    return new Table(changed);
  }

  void writeTo(OutputStream out) throws IOException {
    DataOutputStream data = new DataOutputStream(out);
    data.writeInt(pages.length);
    for (byte[][] page : pages) {
      for (byte[] value : page) {
        data.write(value);
      }
    }
    data.flush();
  }

  static Table read(InputStream in) throws IOException {
    DataInputStream data = new DataInputStream(new BufferedInputStream(in, BUFFER));
    byte[][][] pages = new byte[data.readInt()][PAGE][VALUE];
    for (byte[][] page : pages) {
      for (byte[] value : page) {
        data.readFully(value);
      }
    }
    return new Table(pages);
  }
}
