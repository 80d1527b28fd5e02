import { buildModule } from '@nomicfoundation/hardhat-ignition/modules';

export default buildModule('Grant', (m) => {
  const coin = m.contract('Coin', [m.getAccount(0)]);
  const grant = m.contract('Grant', [m.getAccount(1), 2_000_000_000n, 1000n], { after: [coin] });
  m.call(coin, 'mint', [grant, 1000n]);
  return { coin, grant };
});
