{{guide}}
