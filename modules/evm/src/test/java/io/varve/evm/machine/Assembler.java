package io.varve.evm.machine;

import static java.util.stream.Collectors.toMap;

import io.varve.evm.model.Word;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Turns text into bytecode. {@code SUB(5, 0x02)} pushes the operands, the last first, and appends
 * the instruction. A number is the shortest PUSH1 to PUSH32, and may be negative. {@code #60ff} is
 * raw bytes.
 */
public final class Assembler {
  private static final Pattern TOKEN = Pattern.compile("[()]|[^\\s(),]+");
  private static final Map<String, Integer> OPCODES =
      IntStream.range(0, 256).boxed().collect(toMap(Opcodes::name, op -> op, Math::max));

  private Assembler() {}

  /** Returns the bytecode of {@code source}. */
  public static byte[] assemble(String source) {
    Deque<String> tokens =
        new ArrayDeque<>(TOKEN.matcher(source).results().map(MatchResult::group).toList());
    var hex = new StringBuilder();
    while (!tokens.isEmpty()) {
      hex.append(expression(tokens));
    }
    return HexFormat.of().parseHex(hex);
  }

  /** Returns source that writes {@code bytes} to the start of the memory. */
  public static String store(byte[] bytes) {
    var source = new StringBuilder();
    for (int at = 0; at < bytes.length; at += 32) {
      source.append("MSTORE(" + at + ", " + Word.of(Arrays.copyOfRange(bytes, at, at + 32)) + ") ");
    }
    return source.toString();
  }

  /** Returns code that creates a contract with the code {@code runtime}. */
  public static byte[] deploying(byte[] runtime) {
    return assemble(store(runtime) + "RETURN(0, " + runtime.length + ")");
  }

  private static String expression(Deque<String> tokens) {
    var hex = new StringBuilder(atom(tokens.remove()));
    if ("(".equals(tokens.peek())) {
      tokens.remove();
      while (!tokens.element().equals(")")) {
        hex.insert(0, expression(tokens));
      }
      tokens.remove();
    }
    return hex.toString();
  }

  private static String atom(String token) {
    if (token.startsWith("#")) {
      return token.substring(1);
    }
    Integer opcode = OPCODES.get(token);
    if (opcode != null) {
      return HexFormat.of().toHexDigits(opcode.byteValue());
    }
    Word number = number(token);
    byte[] bytes = number.isZero() ? new byte[1] : number.toMinimalBytes();
    return Integer.toHexString(Opcodes.PUSH0 + bytes.length) + HexFormat.of().formatHex(bytes);
  }

  static Word number(String token) {
    return token.startsWith("0x") ? Word.parse(token) : Word.of(new BigInteger(token));
  }
}
