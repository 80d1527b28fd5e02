package io.varve.bench.evm;

import picocli.CommandLine.Command;

/** The benchmarks of the EVM, each of which is a subcommand. */
@Command(
    name = "evm",
    mixinStandardHelpOptions = true,
    description = "Measures the EVM. Run it in the root of the repository.",
    subcommands = {ProcessorTimeCommand.class, TransfersCommand.class})
public final class EvmCommand {}
