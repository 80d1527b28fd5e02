varve:
  client:
    url: http://localhost:8080
spring:
  config:
    import: optional:varve:config/accounts/
  mvc:
    problemdetails:
      enabled: true
server:
  port: 8081
management:
  endpoints:
    web:
      exposure:
        include: health, info
