package io.balsa.raft.transport.netty.tls;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.PublicKey;
import java.util.Arrays;

/**
 * Converts private keys to PKCS #8, the only format that Java reads. The older formats are PKCS #1
 * for RSA and SEC 1 for EC.
 */
final class Pkcs8 {
  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;
  private static final byte[] VERSION = {0x02, 0x01, 0x00};

  private Pkcs8() {}

  /**
   * Adds the algorithm to a key. The encoded public key contains the algorithm in the same form.
   */
  static byte[] wrap(byte[] key, PublicKey publicKey) {
    ByteBuffer info = ByteBuffer.wrap(publicKey.getEncoded());
    readHeader(info);
    int start = info.position();
    int length = readHeader(info);
    byte[] algorithm = Arrays.copyOfRange(info.array(), start, info.position() + length);
    return element(SEQUENCE, VERSION, algorithm, element(OCTET_STRING, key));
  }

  /** Reads the tag and the length of a DER element. Returns the length. */
  private static int readHeader(ByteBuffer der) {
    der.get();
    int length = der.get();
    if (length >= 0) {
      return length;
    }
    int value = 0;
    for (int i = length & 0x7f; i > 0; i--) {
      value = (value << 8) | (der.get() & 0xff);
    }
    return value;
  }

  private static byte[] element(int tag, byte[]... parts) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      content.writeBytes(part);
    }
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    int size = content.size();
    if (size < 0x80) {
      out.write(size);
    } else {
      int lengthBytes;
      if (size < 0x100) {
        lengthBytes = 1;
      } else if (size < 0x10000) {
        lengthBytes = 2;
      } else {
        lengthBytes = 3;
      }
      out.write(0x80 | lengthBytes);
      for (int i = lengthBytes - 1; i >= 0; i--) {
        out.write(size >>> (8 * i));
      }
    }
    out.writeBytes(content.toByteArray());
    return out.toByteArray();
  }
}
