management:
  endpoints.web.exposure.include: health, metrics, balsa, locks
