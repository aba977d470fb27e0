package io.balsa.raft.transport.netty.certificates;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.Base64;
import java.util.List;

/**
 * A private key as it appears in a variable that should contain the key's path.
 *
 * @param text the value of the variable
 * @param excerpt a part of the text that no message may contain. It has no slash, because a path
 *     merges repeated slashes.
 */
public record PastedKey(String text, String excerpt) {
  /** Returns a new key in each form in which secret stores and CI systems hand it out. */
  public static List<PastedKey> forms() {
    String pem = new Authority("authority").issue("raft://orders/client/ops").key();
    return List.of(
        of(pem),
        of(pem.replace("\n", "\\n")),
        of(pem.replaceAll("-----.*-----", "").strip()),
        of(pem.replaceAll("-----.*-----|\\s", "")),
        of(Base64.getEncoder().encodeToString(pem.getBytes(US_ASCII))),
        of(Base64.getMimeEncoder().encodeToString(pem.getBytes(US_ASCII))));
  }

  private static PastedKey of(String text) {
    return new PastedKey(text, text.replaceFirst("(?s).*([A-Za-z0-9]{16}).*", "$1"));
  }
}
