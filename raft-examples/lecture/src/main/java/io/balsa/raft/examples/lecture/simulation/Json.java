package io.balsa.raft.examples.lecture.simulation;

/** Writes the state of a run as JSON for the script of the page. */
public final class Json {
  private final StringBuilder out = new StringBuilder();
  private boolean needsComma;

  /** Starts an object as an item of a list, or as the whole text. */
  public Json startObject() {
    return start('{');
  }

  /** Starts an object as a field. */
  public Json startObject(String name) {
    return name(name).start('{');
  }

  /** Ends the object. */
  public Json endObject() {
    return end('}');
  }

  /** Starts a list as a field. */
  public Json startList(String name) {
    return name(name).start('[');
  }

  /** Ends the list. */
  public Json endList() {
    return end(']');
  }

  /** Adds a field with a text, a number, a boolean or null. */
  public Json field(String name, Object value) {
    return name(name).item(value);
  }

  /** Adds a text, a number, a boolean or null to a list. */
  public Json item(Object value) {
    separate();
    if (value == null || value instanceof Number || value instanceof Boolean) {
      out.append(value);
    } else {
      quote(value.toString());
    }
    needsComma = true;
    return this;
  }

  private Json name(String name) {
    separate();
    quote(name);
    out.append(':');
    needsComma = false;
    return this;
  }

  private Json start(char bracket) {
    separate();
    out.append(bracket);
    needsComma = false;
    return this;
  }

  private Json end(char bracket) {
    out.append(bracket);
    needsComma = true;
    return this;
  }

  private void separate() {
    if (needsComma) {
      out.append(',');
    }
  }

  private void quote(String text) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        out.append('\\');
      }
      out.append(c < ' ' ? ' ' : c);
    }
    out.append('"');
  }

  @Override
  public String toString() {
    return out.toString();
  }
}
