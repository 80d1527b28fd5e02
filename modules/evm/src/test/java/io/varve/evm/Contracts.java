package io.varve.evm;

import io.varve.evm.model.Word;
import java.util.stream.LongStream;

/** The code of small contracts, in hexadecimal. */
final class Contracts {
  /** Adds 1 to the slot that the first word of the input names, and returns the sum. */
  static final String COUNTER = "5f355460010180" + "5f3555" + "5f5260205ff3";

  /** Without input, writes slot 1; with input, destroys itself. */
  static final String MORTAL = "36600a57" + "600160015500" + "5b33ff";

  /** Logs the two words of its input as topics, and then the second one alone. */
  static final String LOGGER = "6020355f355f5fa2" + "6020355f5fa1";

  /** Stores the balance of the coinbase in slot 0. */
  static final String COINBASE_READER = "41315f55";

  /** Returns the hash of the block before. */
  static final String PARENT_HASH = "6001430340" + "5f5260205ff3";

  /** Reverts unless 500,000 gas are left, of which it uses almost none. */
  static final String WANTS_GAS = "6207a1205a11600c57" + "5f5ffd" + "5b00";

  /** Logs until its gas is nearly used up. */
  static final String TALKER = "5b5f5fa0" + "6110005a115f57";

  static final String ENDLESS = "5b5f56";

  private Contracts() {}

  /** Returns input of one word for each number. */
  static String words(long... numbers) {
    return String.join(
        "",
        LongStream.of(numbers)
            .mapToObj(number -> Word.of(number).toString().substring(2))
            .toList());
  }
}
