package io.balsa.raft.examples.lecture;

import org.teavm.jso.JSExport;

/** The functions that the script of the page calls. */
public final class Script {
  private static final Page PAGE = new Page();

  private Script() {}

  /** Does nothing; TeaVM needs an entry point. */
  public static void main(String[] args) {}

  /** See {@link Page#catalog()}. */
  @JSExport
  public static String catalog() {
    return PAGE.catalog();
  }

  /** See {@link Page#open(String)}. */
  @JSExport
  public static void open(String link) {
    PAGE.open(link);
  }

  /**
   * See {@link Page#openTranscript(String, String)}.
   *
   * @return the reason if the text is not a transcript, otherwise an empty text
   */
  @JSExport
  public static String openTranscript(String name, String text) {
    try {
      PAGE.openTranscript(name, text);
      return "";
    } catch (IllegalArgumentException e) {
      return e.getMessage();
    }
  }

  /** See {@link Page#seek(int)}. */
  @JSExport
  public static void seek(int time) {
    PAGE.seek(time);
  }

  /** See {@link Page#link()}. */
  @JSExport
  public static String link() {
    return PAGE.link();
  }

  /** See {@link Page#act(int, String)}. */
  @JSExport
  public static void act(int run, String action) {
    PAGE.act(run, action);
  }

  /** See {@link Page#events()}. */
  @JSExport
  public static int events() {
    return PAGE.events();
  }

  /** See {@link Page#view()}. */
  @JSExport
  public static String view() {
    return PAGE.view();
  }
}
