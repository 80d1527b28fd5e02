package io.varve.evm.methods;

import io.varve.evm.model.Word;
import io.varve.evm.rpc.Param;
import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Hashes typed structured data by EIP-712. Not thread-safe. */
final class TypedData {
  private static final String DOMAIN = "EIP712Domain";
  private static final int MAX_TYPES = 256;
  private static final int MAX_MEMBERS = 256;
  private static final int MAX_NAME_LENGTH = 256;
  private static final Pattern SIZED = Pattern.compile("(bytes|uint|int)([1-9][0-9]{0,2})");
  private static final Pattern ARRAY = Pattern.compile("(.+)\\[([0-9]{0,9})]");
  private static final Pattern INTEGER =
      Pattern.compile("(-?)(?:0[xX]([0-9a-fA-F]{1,64})|([0-9]{1,78}))");

  /** The members that a domain may have, in their order, for data that does not list them. */
  private static final List<Member> DOMAIN_MEMBERS =
      List.of(
          new Member("string", "name"),
          new Member("string", "version"),
          new Member("uint256", "chainId"),
          new Member("address", "verifyingContract"),
          new Member("bytes32", "salt"));

  private final Param data;
  private final Map<String, List<Member>> types;
  private final Map<String, Word> typeHashes = new HashMap<>();

  private record Member(String type, String name) {}

  /** Reads the data, given as an object or as its JSON in a string. */
  TypedData(Param param) {
    this.data = param.objectOrItsText();
    this.types = data.get("types").map(TypedData::name, TypedData::members);
    if (types.size() > MAX_TYPES) {
      throw data.get("types").mustBe("at most " + MAX_TYPES + " types");
    }
    types.putIfAbsent(
        DOMAIN,
        DOMAIN_MEMBERS.stream()
            .filter(member -> !data.get("domain").get(member.name).isAbsent())
            .toList());
  }

  /**
   * Reads the members of a type, and refuses duplicate names. The value of a duplicate name would
   * be hashed twice at each level of nesting.
   */
  private static List<Member> members(Param param) {
    List<Member> members = param.list(TypedData::member, MAX_MEMBERS);
    if (members.stream().map(Member::name).distinct().count() < members.size()) {
      throw param.mustBe("members with different names");
    }
    return members;
  }

  private static Member member(Param param) {
    return new Member(name(param.get("type")), name(param.get("name")));
  }

  private static String name(Param param) {
    if (param.text().length() > MAX_NAME_LENGTH) {
      throw param.mustBe("at most " + MAX_NAME_LENGTH + " characters");
    }
    return param.text();
  }

  /**
   * Returns the hash that is signed. Throws "invalid params" if the data does not fit its types.
   */
  Word hash() {
    String primary = data.get("primaryType").text();
    if (!types.containsKey(primary)) {
      throw data.get("primaryType").mustBe("one of the types");
    }
    var message = new ByteArrayOutputStream();
    message.writeBytes(new byte[] {0x19, 0x01});
    message.writeBytes(encode(DOMAIN, data.get("domain")).toBytes());
    if (!primary.equals(DOMAIN)) {
      message.writeBytes(encode(primary, data.get("message")).toBytes());
    }
    return Word.keccak(message.toByteArray());
  }

  private Word encode(String type, Param value) {
    List<Member> members = types.get(type);
    if (members != null) {
      Param struct = value.object();
      Stream<Word> fields =
          members.stream().map(member -> encode(member.type, struct.get(member.name)));
      return hashOf(
          Stream.concat(Stream.of(typeHashes.computeIfAbsent(type, this::typeHash)), fields));
    }
    Matcher array = ARRAY.matcher(type);
    if (!array.matches()) {
      return encodeAtom(type, value);
    }
    if (!value.json().isArray()
        || (!array.group(2).isEmpty() && Integer.parseInt(array.group(2)) != value.json().size())) {
      throw value.mustBe("an array of the length that its type has");
    }
    return hashOf(value.list(item -> encode(array.group(1), item)).stream());
  }

  private static Word encodeAtom(String type, Param value) {
    Matcher sized = SIZED.matcher(type);
    if (sized.matches()) {
      int size = Integer.parseInt(sized.group(2));
      return sized.group(1).equals("bytes")
          ? fixedBytes(value, size)
          : integer(value, size, sized.group(1).equals("int"));
    }
    return switch (type) {
      case "address" -> value.address().toWord();
      case "bool" -> Word.of(value.bool() ? 1 : 0);
      case "bytes" -> Word.keccak(value.data().array());
      case "string" -> Word.keccak(value.text().getBytes(StandardCharsets.UTF_8));
      default -> throw value.mustBe("of a type that EIP-712 or the data defines");
    };
  }

  private static Word fixedBytes(Param value, int length) {
    byte[] bytes = value.data().array();
    if (length > Word.BYTES || bytes.length != length) {
      throw value.mustBe("as many bytes as its type has, 32 at most");
    }
    return Word.of(Arrays.copyOf(bytes, Word.BYTES));
  }

  private static Word integer(Param value, int bits, boolean isSigned) {
    BigInteger number =
        value.json().isIntegralNumber() ? value.json().bigIntegerValue() : parse(value);
    boolean fits =
        isSigned ? number.bitLength() < bits : number.signum() >= 0 && number.bitLength() <= bits;
    if (!fits || bits % Byte.SIZE != 0 || bits > Byte.SIZE * Word.BYTES) {
      throw value.mustBe("an integer that fits its type, of 8 to 256 bits");
    }
    return Word.of(number);
  }

  private static BigInteger parse(Param value) {
    Matcher text = INTEGER.matcher(value.json().isString() ? value.text() : "");
    if (!text.matches()) {
      throw value.mustBe("an integer");
    }
    return text.group(2) == null
        ? new BigInteger(text.group(1) + text.group(3))
        : new BigInteger(text.group(1) + text.group(2), 16);
  }

  /**
   * Hashes the signature of a type, followed by the signatures of the types that it refers to,
   * sorted by name.
   */
  private Word typeHash(String type) {
    SortedSet<String> referenced = new TreeSet<>();
    collect(type, referenced);
    referenced.remove(type);
    String signatures =
        Stream.concat(Stream.of(type), referenced.stream())
            .map(this::signature)
            .collect(Collectors.joining());
    return Word.keccak(signatures.getBytes(StandardCharsets.UTF_8));
  }

  private void collect(String type, Set<String> found) {
    List<Member> members = types.get(type);
    if (members != null && found.add(type)) {
      members.forEach(member -> collect(member.type.split("\\[", 2)[0], found));
    }
  }

  private String signature(String type) {
    return Objects.requireNonNull(types.get(type)).stream()
        .map(member -> member.type + " " + member.name)
        .collect(Collectors.joining(",", type + "(", ")"));
  }

  private static Word hashOf(Stream<Word> words) {
    var bytes = new ByteArrayOutputStream();
    words.forEachOrdered(word -> bytes.writeBytes(word.toBytes()));
    return Word.keccak(bytes.toByteArray());
  }
}
