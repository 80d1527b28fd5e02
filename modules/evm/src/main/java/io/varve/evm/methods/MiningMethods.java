package io.varve.evm.methods;

import io.varve.evm.Chain;
import io.varve.evm.ChainSettings;
import io.varve.evm.ChainView;
import io.varve.evm.DevControls;
import io.varve.evm.MiningMode;
import io.varve.evm.NextBlockSettings;
import io.varve.evm.model.Fork;
import io.varve.evm.model.Word;
import io.varve.evm.rpc.JsonObject;
import io.varve.evm.rpc.MethodKind;
import io.varve.evm.rpc.Param;
import io.varve.evm.rpc.Params;
import io.varve.evm.rpc.RpcMethod;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The methods that control the blocks and the time of a dev chain, and that revert to snapshots.
 */
final class MiningMethods {
  /** The maximum number of bits of a time, chosen so that sums of times do not overflow. */
  private static final int TIME_BITS = 40;

  /**
   * The smallest argument of evm_setIntervalMining that is read as milliseconds. For this method,
   * anvil takes seconds and Hardhat takes milliseconds. Tests do not use block intervals of 100 s
   * or more, or below 100 ms, so the size of the number indicates its unit.
   */
  private static final long LEAST_MILLISECONDS = 100;

  private static final long MAX_INTERVAL_SECONDS = Duration.ofDays(1).toSeconds();
  private static final long MIN_GAS_LIMIT = 21_000;

  private final Chain chain;

  MiningMethods(Chain chain) {
    this.chain = chain;
  }

  List<RpcMethod> methods() {
    return Stream.of(mining(), time(), headers(), history()).flatMap(Function.identity()).toList();
  }

  private Stream<RpcMethod> mining() {
    return Stream.of(
            Stream.of(
                new RpcMethod("evm_mine", MethodKind.DEV, 1, this::mine),
                DevMethod.command("hardhat_mine", 2, this::mineAsHardhat),
                DevMethod.command("anvil_mine", 2, this::mineAsAnvil),
                DevMethod.command("evm_setAutomine", 1, this::setAutomine),
                DevMethod.command("anvil_setAutomine", 1, this::setAutomine),
                DevMethod.command("evm_setIntervalMining", 1, p -> setInterval(p.at(0), true)),
                DevMethod.command("anvil_setIntervalMining", 1, p -> setInterval(p.at(0), false)),
                new RpcMethod(
                    "anvil_getIntervalMining", MethodKind.LOOKUP, 0, _ -> intervalSeconds())),
            DevMethod.of("getAutomine", MethodKind.LOOKUP, 0, _ -> mode().automine()),
            // Test suites turn the log of calls off. Varve has none.
            DevMethod.ofCommand("setLoggingEnabled", 1, _ -> chain.requireDev()))
        .flatMap(Function.identity());
  }

  private Stream<RpcMethod> time() {
    return Stream.of("evm_", "anvil_")
        .flatMap(
            prefix ->
                Stream.of(
                    new RpcMethod(
                        prefix + "increaseTime",
                        MethodKind.DEV,
                        1,
                        p -> chain.dev().increaseTime(seconds(p.at(0)))),
                    new RpcMethod(
                        prefix + "setTime",
                        MethodKind.DEV,
                        1,
                        p -> chain.dev().setTime(seconds(p.at(0)))),
                    DevMethod.command(
                        prefix + "setNextBlockTimestamp",
                        1,
                        p ->
                            override(NextBlockSettings.Field.TIMESTAMP, Word.of(seconds(p.at(0))))),
                    DevMethod.command(prefix + "setBlockGasLimit", 1, this::setGasLimit)));
  }

  private Stream<RpcMethod> headers() {
    var interval = NextBlockSettings.Field.TIMESTAMP_INTERVAL;
    return Stream.of(
            Stream.of(
                DevMethod.command(
                    "anvil_setBlockTimestampInterval",
                    1,
                    p -> override(interval, Word.of(seconds(p.at(0))))),
                new RpcMethod(
                    "anvil_removeBlockTimestampInterval",
                    MethodKind.DEV,
                    0,
                    _ -> chain.dev().override(interval, null))),
            DevMethod.ofCommand(
                "setNextBlockBaseFeePerGas",
                1,
                p -> override(NextBlockSettings.Field.BASE_FEE, Word.of(p.at(0).number()))),
            DevMethod.ofCommand(
                "setCoinbase",
                1,
                p -> override(NextBlockSettings.Field.COINBASE, p.at(0).address().toWord())),
            DevMethod.ofCommand(
                "setPrevRandao",
                1,
                p -> override(NextBlockSettings.Field.PREV_RANDAO, p.at(0).word())))
        .flatMap(Function.identity());
  }

  private Stream<RpcMethod> history() {
    return Stream.concat(
        Stream.of("evm_", "anvil_")
            .flatMap(
                prefix ->
                    Stream.of(
                        new RpcMethod(
                            prefix + "snapshot",
                            MethodKind.DEV,
                            0,
                            _ -> JsonObject.quantity(chain.dev().snapshot())),
                        new RpcMethod(
                            prefix + "revert",
                            MethodKind.DEV,
                            1,
                            p -> chain.dev().revert(p.at(0).number())))),
        DevMethod.ofCommand("reset", 1, this::reset));
  }

  private String mine(Params params) {
    Param options = params.at(0);
    if (options.json().isObject()) {
      options.requireOnly("timestamp", "blocks");
      chain
          .dev()
          .mine(
              blocks(options.get("blocks")),
              options.get("timestamp").orNull(MiningMethods::seconds),
              0);
    } else {
      chain.dev().mine(options.orNull(MiningMethods::seconds));
    }
    return JsonObject.quantity(0);
  }

  /** Mines blocks as Hardhat does: the interval separates the blocks, and is 1 s by default. */
  private void mineAsHardhat(Params params) {
    chain.dev().mine(blocks(params.at(0)), null, params.at(1).orElse(MiningMethods::seconds, 1L));
  }

  /** Mines blocks as anvil does: the interval precedes each block. */
  private void mineAsAnvil(Params params) {
    DevControls dev = chain.dev();
    long blocks = blocks(params.at(0));
    long interval = params.at(1).orElse(MiningMethods::seconds, 0L);
    Long first = interval == 0 ? null : chain.read(view -> view.nextTimestampAfter(interval));
    dev.mine(blocks, first, interval);
  }

  private static long blocks(Param param) {
    long blocks = param.orElse(Param::number, 1L);
    if (blocks > DevControls.MAX_BLOCKS) {
      throw param.mustBe("at most " + DevControls.MAX_BLOCKS + " blocks");
    }
    return blocks;
  }

  private void setAutomine(Params params) {
    chain.dev().setAutomine(params.at(0).bool());
  }

  private void setInterval(Param param, boolean mayBeMilliseconds) {
    long number = param.number();
    Duration interval =
        mayBeMilliseconds && number >= LEAST_MILLISECONDS
            ? Duration.ofMillis(number)
            : Duration.ofSeconds(number);
    if (interval.toSeconds() > MAX_INTERVAL_SECONDS) {
      throw param.mustBe("at most a day");
    }
    chain.dev().setMiningInterval(interval);
  }

  private @Nullable Long intervalSeconds() {
    long ms = mode().interval().toMillis();
    return ms == 0 ? null : Math.ceilDiv(ms, 1000);
  }

  private MiningMode mode() {
    chain.requireDev();
    return chain.read(ChainView::miningMode);
  }

  private void setGasLimit(Params params) {
    long gas = params.at(0).number();
    // Before Osaka, only this limit bounds the heap of a transaction.
    long most =
        chain.settings().fork().isAtLeast(Fork.OSAKA)
            ? ChainSettings.MAX_GAS
            : chain.settings().blocks().gasLimit();
    if (gas < MIN_GAS_LIMIT || gas > most) {
      throw params.at(0).mustBe("from " + MIN_GAS_LIMIT + " to " + most);
    }
    override(NextBlockSettings.Field.GAS_LIMIT, Word.of(gas));
  }

  private void override(NextBlockSettings.Field field, Word value) {
    var _ = chain.dev().override(field, value);
  }

  private void reset(Params params) {
    Param options = params.at(0);
    for (Param url : List.of(options.get("forking").get("jsonRpcUrl"), options.get("jsonRpcUrl"))) {
      url.refuse();
    }
    chain.dev().reset();
  }

  private static long seconds(Param param) {
    long seconds = param.number();
    if (seconds >>> TIME_BITS != 0) {
      throw param.mustBe("in seconds, and below 2^" + TIME_BITS);
    }
    return seconds;
  }
}
