package io.balsa.raft.examples.lecture.transcript;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A line of a transcript in parts.
 *
 * @param words the words without an equals sign
 * @param options the words with an equals sign: "term=3" is the value "3" of the key "term"
 */
record Line(List<String> words, Map<String, String> options) {

  static Line of(String text) {
    List<String> words = new ArrayList<>();
    Map<String, String> options = new HashMap<>();
    for (String word : text.trim().split(" +")) {
      int equals = word.indexOf('=');
      if (equals < 0) {
        words.add(word);
      } else {
        options.put(word.substring(0, equals), word.substring(equals + 1).replace(":", ""));
      }
    }
    return new Line(words, options);
  }

  /** Returns a word, or an empty text after the last word. */
  String word(int place) {
    return place < words.size() ? words.get(place) : "";
  }

  /** Returns the words from a place on as numbers. */
  List<Long> numbers(int from) {
    return words.subList(from, words.size()).stream().map(Long::valueOf).toList();
  }

  /** Returns the value of an option, or an empty text without this option. */
  String option(String name) {
    return options.getOrDefault(name, "");
  }

  /** Returns the parts of an option such as "learners=n4,n5". */
  List<String> list(String option) {
    return option(option).isEmpty() ? List.of() : List.of(option(option).split(","));
  }

  long number(String option, long otherwise) {
    return option(option).isEmpty() ? otherwise : Long.parseLong(option(option));
  }
}
